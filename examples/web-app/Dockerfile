FROM docker.io/library/node:26-slim
WORKDIR /app
COPY vendor vendor
RUN echo '{ "type": "module" }' > package.json && npm install --no-audit --no-fund ./vendor/*-0.3.0.tgz
COPY app.js ./
USER node
EXPOSE 3000
CMD ["node", "app.js"]
